/// What the embedded cluster shares with the `cairn` command.
@NullMarked
package dev.cairn.embedded.internal;

import org.jspecify.annotations.NullMarked;
