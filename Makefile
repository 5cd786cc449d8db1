# make demo    builds, starts a real local Kubernetes, plans and applies a stack
# make test    the tests that prove what the README promises; needs root for the local Kubernetes
# make help    the rest

# The same build as that of a plain `cargo`, except under sudo: its files would then keep the user from building.
CACHE ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/etcdctl-stack
export CARGO_TARGET_DIR ?= $(if $(SUDO_USER),$(CACHE),$(CURDIR))/target

BINARY = "$(CARGO_TARGET_DIR)/debug/etcdctl-stack"
OPTIMISED = "$(CARGO_TARGET_DIR)/release/etcdctl-stack"

.PHONY: help named try build programs release image demo demo-guard demo-undo demo-clean test test-rest test-all soak bench manual pictures texts lint cluster-up cluster-down

help:
	@echo 'make try           plan a recorded stack: needs Rust, and no cluster'
	@echo 'make demo          plan and apply a stack on a real Kubernetes, and show the result;'
	@echo '                   with KUBECONFIG=FILE on your own cluster, with STACK=FILE your own stack'
	@echo 'make demo-guard    delete the pod of a member, and see the guard bring it back;'
	@echo '                   on your own cluster, also name an image with this tool: IMAGE=NAME'
	@echo 'make demo-undo     delete the keys of a prefix, find the moment, and put them back'
	@echo 'make demo-clean    remove what the demos made'
	@echo 'make test          the tests that prove what the README promises'
	@echo 'make test-rest     the other tests: most plans, most of the simulator, backups, adoption, the guard'
	@echo 'make test-all      both'
	@echo 'make soak          long tests: kills at every step, broken nodes, a full database, Argo CD, earlier releases;'
	@echo '                   they take hours, so run single parts: tests/run list'
	@echo 'make bench         how each command grows with its input, plan beside kubectl diff, the overhead of apply, the memory of etcd, snapshots of a gigabyte, the change log, the guard'
	@echo 'make manual        the manual with its search, in dist/manual'
	@echo 'make pictures      regenerate docs/pictures from runs on the cluster; needs Chromium'
	@echo 'make texts         every text that the tool prints, as one page'
	@echo 'make lint          formatting, clippy, documentation, licences'
	@echo 'make build         the binary, in $(CARGO_TARGET_DIR)/debug'
	@echo 'make release       the binary, optimised, in $(CARGO_TARGET_DIR)/release'
	@echo 'make image         a container image for backups and the guard, in dist/image.tar; needs Linux'
	@echo 'make cluster-up    start a local three-node Kubernetes (nothing to do when KUBECONFIG is set)'
	@echo 'make cluster-down  remove the local Kubernetes'

# A cluster is used only when it is named for this very command: what the shell
# has in KUBECONFIG may be production.
named:
ifeq ($(origin KUBECONFIG),environment)
	@echo 'KUBECONFIG is set to $(KUBECONFIG) in your environment.'
	@echo 'To use that cluster:       make $(or $(MAKECMDGOALS),demo) KUBECONFIG=$(KUBECONFIG)'
	@echo 'To use a local one:        env -u KUBECONFIG make $(or $(MAKECMDGOALS),demo)'
	@exit 1
endif

try: build
	$(BINARY) plan stacks/quickstart.toml --against state/quickstart.json

build:
	cargo build --locked

programs: named
	tests/cluster/build

release:
	cargo build --locked --release

image: release
	mkdir -p dist
	$(OPTIMISED) image dist/image.tar

# The first time both builds take minutes, and each leaves a processor idle now
# and then.
demo: named
	$(MAKE) --no-print-directory -j2 build programs
	tests/cluster/up
	tests/cluster/enter tests/demo $(BINARY) $(STACK)

demo-guard: named
	$(MAKE) --no-print-directory -j2 build programs
	tests/cluster/up
	tests/cluster/load-tool
	tests/cluster/enter tests/demo-guard $(BINARY) $(IMAGE)

demo-undo: named
	$(MAKE) --no-print-directory -j2 build programs
	tests/cluster/up
	tests/cluster/enter tests/demo-undo $(BINARY)

demo-clean: named
	tests/cluster/enter tests/demo --clean

test: named
	tests/run

test-rest: named
	tests/run rest

test-all: named
	tests/run all

soak: named
	tests/run soak

# For 500 stacks.
bench: export VOLUMES ?= 172
bench: named release cluster-up
	tests/bench/offline $(OPTIMISED)
	tests/cluster/enter tests/bench/plan $(OPTIMISED)
	tests/cluster/enter tests/bench/waits $(OPTIMISED)
	tests/cluster/enter tests/bench/move $(OPTIMISED)
	tests/bench/memory
	tests/bench/log
	tests/cluster/build bench
	tests/cluster/enter tests/bench/undo $(OPTIMISED)
	tests/cluster/load-tool release
	tests/cluster/enter tests/bench/snapshots $(OPTIMISED)
	tests/cluster/enter tests/bench/usage $(OPTIMISED)
	tests/cluster/enter tests/bench/compression $(OPTIMISED)
	tests/cluster/enter tests/bench/guard $(OPTIMISED)
	tests/cluster/enter tests/bench/online $(OPTIMISED)
	tests/cluster/enter tests/bench/many $(OPTIMISED)

manual:
	tools/manual dist/manual

pictures: named build cluster-up
	tests/pictures/take $(BINARY)

texts:
	cargo test --quiet --locked --test texts -- --ignored --nocapture page

lint:
	tests/lint

cluster-up: named
	tests/cluster/up all

cluster-down:
	tests/cluster/down
