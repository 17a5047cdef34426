/// Foundations shared by all modules. Start with [dev.cairn.base.env], the interfaces to time,
/// randomness, files and threads.
///
/// The packages do not import each other, except `bytes` and `error`. Move a class here only when a
/// second module needs it.
@NullMarked
package dev.cairn.base;

import org.jspecify.annotations.NullMarked;
