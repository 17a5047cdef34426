/// Exceptions for bugs ([dev.cairn.base.error.Invariant]), corrupt files
/// ([dev.cairn.base.error.CorruptionException]) and errors that an operator can fix
/// ([dev.cairn.base.error.CairnException] with an [dev.cairn.base.error.ErrorCode]). Protocol
/// outcomes, such as Region errors, are values and not exceptions. See docs/reference/errors.md.
///
/// Code decides by types and fields, not by messages. Where TiKV's protocol has only a text, it is
/// in [dev.cairn.base.format.TikvErrorTexts].
@NullMarked
package dev.cairn.base.error;

import org.jspecify.annotations.NullMarked;
