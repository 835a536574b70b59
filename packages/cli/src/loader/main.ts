/** The entry point of the bundled `tidelog` command. */
import { runScript } from '@tidelog/base/script-loader';

// A node has its own code cache, because it calls other functions of the shared chunks than the tools do.
runScript(new URL('command.js', import.meta.url), process.argv[2] === 'server' ? 'server' : 'tools');
