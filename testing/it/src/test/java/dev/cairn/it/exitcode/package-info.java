/// Checks that every `cairn` command exits with 0 only if its effect can be observed, whatever the
/// state of the cluster. A new command needs a row in `CommandTable`.
@NullMarked
package dev.cairn.it.exitcode;

import org.jspecify.annotations.NullMarked;
