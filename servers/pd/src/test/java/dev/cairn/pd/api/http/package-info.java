@NullMarked
package dev.cairn.pd.api.http;

import org.jspecify.annotations.NullMarked;
