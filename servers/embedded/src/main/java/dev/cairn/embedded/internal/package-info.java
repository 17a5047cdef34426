/// What the embedded cluster shares with the `cairn` command. Not a public API.
@NullMarked
package dev.cairn.embedded.internal;

import org.jspecify.annotations.NullMarked;
