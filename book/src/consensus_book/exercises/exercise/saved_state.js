/*
 * Drop invalid fields from an exercise's saved state. `text` and `property` are the reader's
 * input, and `came` marks input from a link, which must be sandboxed. `before`, `propertyBefore`
 * and `cameBefore` back up those three fields when the code is replaced.
 */
export const sanitizeState = (
  /** @type {any} */ { text, before, came, cameBefore, property, propertyBefore },
) => ({
  ...(came === true && { came }),
  ...(cameBefore === true && { cameBefore }),
  ...(typeof property === "string" && { property }),
  ...(typeof propertyBefore === "string" && { propertyBefore }),
  ...(typeof text === "string" && { text }),
  ...(typeof before === "string" && { before }),
});
