/// Exceptions for bugs ([dev.cairn.base.error.Invariant]), corrupt files
/// ([dev.cairn.base.error.CorruptionException]) and errors that an operator can fix
/// ([dev.cairn.base.error.CairnException] with an [dev.cairn.base.error.ErrorCode]). Protocol
/// outcomes, such as Region errors, are values and not exceptions. See docs/reference/errors.md.
///
/// Code decides by types and fields, not by messages. [dev.cairn.base.error.ReleasedMessages] lists
/// the exceptions.
@NullMarked
package dev.cairn.base.error;

import org.jspecify.annotations.NullMarked;
