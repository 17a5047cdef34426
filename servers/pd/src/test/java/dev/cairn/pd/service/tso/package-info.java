@NullMarked
package dev.cairn.pd.service.tso;

import org.jspecify.annotations.NullMarked;
