/// The `cairn raw` commands, and the connection flags that commands share.
@NullMarked
package dev.cairn.cli.raw;

import org.jspecify.annotations.NullMarked;
