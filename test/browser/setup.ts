import '../harness/setup-environment.ts';
import { provideEmbeddedData } from '../harness/embedded-data.ts';

provideEmbeddedData();
