@NullMarked
package dev.cairn.pd.metadata.kv;

import org.jspecify.annotations.NullMarked;
