@NullMarked
package dev.cairn.pd.http;

import org.jspecify.annotations.NullMarked;
