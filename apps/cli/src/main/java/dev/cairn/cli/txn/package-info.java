/// The `cairn txn` commands.
@NullMarked
package dev.cairn.cli.txn;

import org.jspecify.annotations.NullMarked;
