"""What all the searches share."""
