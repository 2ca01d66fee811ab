import { readdirSync, readFileSync } from 'node:fs';
import { listChapters, parseBook } from '../../src/book/contents.ts';
import { formatScores, listQuestions, MAX_DEVIATION } from './guessing-report.ts';

const numbers = process.argv.slice(2);
const files = listChapters(readdirSync('chapters')).map(({ file }) => ({
  file,
  text: readFileSync(`chapters/${file}`, 'utf8'),
}));
const { chapters, problems } = parseBook(files);
const unknown = numbers.filter((wanted) => !chapters.some(({ number }) => number === Number(wanted)));
const errors = [
  ...problems.map(String),
  ...unknown.map((wanted) => `there is no chapter "${wanted}"; give numbers, such as 4 5`),
];
if (errors.length > 0) {
  console.error(errors.join('\n'));
  process.exit(2);
}

const all = chapters
  .filter(({ number }) => numbers.length === 0 || numbers.map(Number).includes(number))
  .map((chapter) => {
    const questions = listQuestions(chapter);
    console.log(`${formatScores(`Chapter ${chapter.number}`, questions, MAX_DEVIATION.chapter)}\n`);
    return questions;
  });
if (all.length > 1) console.log(formatScores('Together', all.flat(), MAX_DEVIATION.book));
