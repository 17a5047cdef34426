@NullMarked
package dev.cairn.pd.service.gc;

import org.jspecify.annotations.NullMarked;
