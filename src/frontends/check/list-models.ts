import { dataTypes } from '../../checkers/data-types.ts';
import { renderModelList } from '../../commands/help/consistency-models.ts';
import { type Block, styled, textBlock } from '../../view/block.ts';
import { render } from '../../view/render.ts';
import { renderOptionsFor } from '../io/output.ts';

/**
 * Implements `cap-tutor check --models`: lists the consistency models, their implications and the
 * data types.
 */
export function listModels(ascii: boolean): void {
  const types: readonly Block[] = [
    textBlock([styled('data types', 'heading')]),
    {
      kind: 'table',
      columns: [
        { title: '', align: 'left' },
        { title: '', align: 'left' },
      ],
      rows: dataTypes.map(({ name, description }) => [[styled(`  ${name}`, 'command')], [description]]),
    },
  ];
  process.stdout.write(
    `${render([...renderModelList(), ...types], renderOptionsFor(process.stdout, ascii)).join('\n')}\n`,
  );
}
