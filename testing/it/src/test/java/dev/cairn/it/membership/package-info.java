/// Stores and PD members join, leave and are replaced.
@NullMarked
package dev.cairn.it.membership;

import org.jspecify.annotations.NullMarked;
