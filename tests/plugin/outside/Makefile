# A plug-in needs one header of Ordeal, and a compiler.
ORDEAL_TREE ?= ../../..
%.so: %.c $(ORDEAL_TREE)/sim/ordeal.h
	$(CC) -std=c23 -O2 -g -Wall -Wextra -shared -fPIC -I$(ORDEAL_TREE) -o $@ $<
