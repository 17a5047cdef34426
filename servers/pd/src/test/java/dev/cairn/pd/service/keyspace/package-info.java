@NullMarked
package dev.cairn.pd.service.keyspace;

import org.jspecify.annotations.NullMarked;
