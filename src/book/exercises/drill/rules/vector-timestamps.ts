import type { VersionVector } from '../../../../protocols/version-vector.ts';
import { EMPTY_VECTOR, joinVectors } from '../../../../protocols/version-vector.ts';
import { formatList, vectorForm } from '../answer-forms.ts';
import type { Drill } from '../drill.ts';
import type { LinkedEvent, MessageDiagram } from '../shared/message-diagram.ts';
import {
  causalPastOf,
  DIAGRAM_LEGEND,
  DIAGRAM_NODES,
  drawDiagram,
  generateDiagram,
  varyDiagram,
} from '../shared/message-diagram.ts';
import { nodeName, nodeNames } from '../shared/nodes.ts';
import { incrementEntry, toCounters } from '../shared/vectors.ts';

const mergeCauses = ({ previous, send }: LinkedEvent): VersionVector =>
  joinVectors(timestampOf(previous), timestampOf(send));

function timestampOf(event: LinkedEvent | undefined): VersionVector {
  return event === undefined ? EMPTY_VECTOR : incrementEntry(mergeCauses(event), event.node);
}

const format = (vector: VersionVector): string => `(${toCounters(vector, DIAGRAM_NODES).join(',')})`;

export const vectorTimestamps: Drill<MessageDiagram> = {
  name: 'vector-timestamps',
  title: 'Vector clock timestamps',
  generate: generateDiagram,
  vary: varyDiagram,
  pose(diagram) {
    const { last, past } = causalPastOf(diagram);
    return {
      prompt: `${DIAGRAM_LEGEND} Every vector clock starts at (0,0,0). What is the vector timestamp of ${last.name}?`,
      figure: drawDiagram(diagram),
      form: vectorForm(nodeNames(DIAGRAM_NODES)),
      answer: formatList(toCounters(timestampOf(last), DIAGRAM_NODES)),
      explanation:
        `The events that lead to ${last.name} are ${past.map((event) => `${event.name}=${format(timestampOf(event))}`).join(', ')}. ` +
        `At ${last.name}, ${nodeName(last.node)} takes the maximum of its own ${format(timestampOf(last.previous))} and the received ` +
        `${format(timestampOf(last.send))}, which is ${format(mergeCauses(last))}, and adds 1 to its own counter.`,
    };
  },
};
