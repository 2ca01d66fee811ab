/** The fewest nodes that are more than half of `size`. */
export function majoritySize(size: number): number {
  return (size >> 1) + 1;
}
