const MAX_CELLS = 16e6;

/** Compares two texts by line. Returns [sign, line] pairs, where the sign is "-", "+" or " ". */
export function diff(before, after) {
  const a = before.split('\n'), b = after.split('\n'), tail = [];
  while (a.length && a.at(-1) === b.at(-1)) {
    tail.push([' ', a.pop()]);
    b.pop();
  }
  let start = 0;
  while (start < a.length && a[start] === b[start]) start++;
  return [...a.slice(0, start).map(line => [' ', line]), ...edits(a.slice(start), b.slice(start)), ...tail.reverse()];
}

/** Finds a longest common subsequence. Above the limit, all lines count as replaced. */
function edits(a, b) {
  if (a.length * b.length > MAX_CELLS) return [...a.map(line => ['-', line]), ...b.map(line => ['+', line])];
  const common = Array.from({ length: a.length + 1 }, () => new Uint16Array(b.length + 1)), lines = [];
  for (let i = a.length; i--;) {
    for (let j = b.length; j--;) {
      common[i][j] = a[i] === b[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    const sign = a[i] === b[j] ? ' ' : j === b.length || common[i + 1]?.[j] >= common[i][j + 1] ? '-' : '+';
    lines.push([sign, sign === '+' ? b[j] : a[i]]);
    if (sign !== '+') i++;
    if (sign !== '-') j++;
  }
  return lines;
}
