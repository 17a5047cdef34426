/// The key-value pairs that a request reads.
@NullMarked
package dev.cairn.coprocessor.storage;

import org.jspecify.annotations.NullMarked;
