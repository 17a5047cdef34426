/// The `cairn` command line: argument parsing and output. Start with [dev.cairn.cli.Main]; each
/// command has its own package, and extends [dev.cairn.cli.terminal.CliCommand].
///
/// Results go to standard output and everything else to standard error. Exit codes: 0 success, 1
/// failure, 2 usage error.
@NullMarked
package dev.cairn.cli;

import org.jspecify.annotations.NullMarked;
