/// Reads the pairs of a request from an MVCC snapshot.
@NullMarked
package dev.cairn.coprocessor.mvcc;

import org.jspecify.annotations.NullMarked;
