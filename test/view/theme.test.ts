import { describe, expect, it } from 'vitest';
import { styleCommands, textBlock } from '../../src/view/block.ts';
import { render } from '../../src/view/render.ts';
import { applyStyle, COLOURS } from '../../src/view/theme.ts';

const BACKGROUNDS = {
  white: [255, 255, 255],
  'Solarized Light': [253, 246, 227],
  black: [0, 0, 0],
  'Visual Studio Code': [30, 30, 30],
  'Solarized Dark': [0, 43, 54],
  Ubuntu: [48, 10, 36],
};

const cubeColour = (index) =>
  [36, 6, 1].map((step) => [0, 95, 135, 175, 215, 255][Math.floor((index - 16) / step) % 6]);

/** As defined by WCAG 2. */
function contrast(...colours) {
  const linear = (channel) => (channel <= 10 ? channel / 255 / 12.92 : ((channel / 255 + 0.055) / 1.055) ** 2.4);
  const luminances = colours.map(
    ([red, green, blue]) => 0.2126 * linear(red) + 0.7152 * linear(green) + 0.0722 * linear(blue) + 0.05,
  );
  return Math.max(...luminances) / Math.min(...luminances);
}

describe('the theme', () => {
  it.each(Object.entries(BACKGROUNDS))('has a contrast of 3:1 on %s', (_, background) => {
    expect(Object.entries(COLOURS).filter(([, index]) => contrast(cubeColour(index), background) < 3)).toEqual([]);
  });

  it('gives each role its own look', () => {
    const roles = ['command', 'fault', 'stale', 'struck', 'notice', 'unknown', 'ok', 'fail', 'leader'];
    expect(new Set(roles.map((role) => applyStyle('text', role))).size).toBe(roles.length);
  });

  it('shows a command in backticks only without colour', () => {
    const draw = (colour) =>
      render([textBlock(styleCommands('Cause: `partition c`.'))], { width: 80, colour, ascii: false });
    expect(draw(false)).toEqual(['Cause: `partition c`.']);
    expect(draw(true)).toEqual([`Cause: ${applyStyle('partition c', 'command')}.`]);
  });
});
