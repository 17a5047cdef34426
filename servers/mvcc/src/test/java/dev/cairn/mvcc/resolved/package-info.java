@NullMarked
package dev.cairn.mvcc.resolved;

import org.jspecify.annotations.NullMarked;
