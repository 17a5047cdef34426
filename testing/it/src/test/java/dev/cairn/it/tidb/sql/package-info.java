/// A small SQL client whose results can be compared between servers.
@NullMarked
package dev.cairn.it.tidb.sql;

import org.jspecify.annotations.NullMarked;
