/** A DOM event with a typed target. */
type TargetedEvent<Kind extends Event, Target extends Element = HTMLElement> = Kind & {
    target: Target;
};

