@NullMarked
package dev.cairn.pd.keyspace;

import org.jspecify.annotations.NullMarked;
