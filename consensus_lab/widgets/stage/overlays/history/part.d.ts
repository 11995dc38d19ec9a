interface OverlayParts {
    history?: HistoryPart;
}

interface HistoryPart extends OverlayPart {
    /** The headings of a ballot table. A log's columns are numbered instead. */
    columns?: string[];
    /** Step, row, column, new contents, and whether they are tentative. Column 0 names the row. */
    changes: [number, number, number, Chips, 1?][];
}
