/// Non-blocking raw operations. [RawCommands] describes them, and [RawSender] retries their
/// requests. Not a public API.
@NullMarked
package dev.cairn.client.internal.raw;

import org.jspecify.annotations.NullMarked;
