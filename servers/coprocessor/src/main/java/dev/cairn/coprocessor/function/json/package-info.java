/// The JSON functions, and the casts from and to JSON.
@NullMarked
package dev.cairn.coprocessor.function.json;

import org.jspecify.annotations.NullMarked;
