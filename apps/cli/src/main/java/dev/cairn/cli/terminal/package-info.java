/// Console output, exit codes and error reporting, shared by all commands.
@NullMarked
package dev.cairn.cli.terminal;

import org.jspecify.annotations.NullMarked;
